from __future__ import annotations

from django import forms

from shop.models import Order


class BuyForm(forms.Form):
    """The checkout form for a single product."""

    quantity = forms.IntegerField(min_value=1, max_value=20, initial=1)
    email = forms.EmailField(
        label="Email",
        max_length=254,
        widget=forms.EmailInput(attrs={"autocomplete": "email", "placeholder": "you@example.com"}),
    )
    card = forms.ChoiceField(label="Test card", choices=Order.Card.choices, initial=Order.Card.WORKS)


class QuestionForm(forms.Form):
    """A question to support about one order."""

    question = forms.CharField(
        label="Your question",
        max_length=500,
        widget=forms.TextInput(attrs={"aria-label": "Your question", "placeholder": "My print arrived torn"}),
    )
