from typing import Any
from uuid import UUID, uuid4, uuid5

from django import forms

from shop.models import Order


class OnceForm(forms.Form):
    """A form that can tell a repeated submission, as after a double click, from a new one."""

    token = forms.UUIDField(required=False, widget=forms.HiddenInput)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["token"].initial = uuid4()

    @property
    def submission(self) -> UUID:
        """An id for this rendering of the form and its values. Going back and changing one gives a new id."""
        return uuid5(self.cleaned_data["token"] or uuid4(), repr(self.cleaned_data))


class BuyForm(OnceForm):
    """The checkout form for a single product."""

    quantity = forms.IntegerField(min_value=1, max_value=20, initial=1)
    email = forms.EmailField(
        label="Email",
        max_length=254,
        widget=forms.EmailInput(attrs={"placeholder": "you@example.com"}),
    )
    card = forms.ChoiceField(label="Test card", choices=Order.Card.choices, initial=Order.Card.WORKS)


class QuestionForm(OnceForm):
    """A question to support about one order."""

    question = forms.CharField(
        label="Your question",
        max_length=500,
        widget=forms.TextInput(attrs={"aria-label": "Your question", "placeholder": "My print arrived torn"}),
    )
