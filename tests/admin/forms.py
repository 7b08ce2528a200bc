"""Reads the forms of a page as a browser would submit them."""

from collections import defaultdict
from html import unescape
from html.parser import HTMLParser
from typing import NamedTuple
from urllib.parse import urljoin


class Form(NamedTuple):
    """What one button submits."""

    label: str
    address: str
    values: dict[str, list[str]]

    def submit(self, client, **changes):
        return client.post(self.address, self.values | changes, follow=True)


class Page(HTMLParser):
    """Has the page's links, and a `Form` for each button that posts, or for each action of a list."""

    def __init__(self, response):
        super().__init__()
        request = response.wsgi_request
        self.address, self.links, self.forms = request.get_full_path(), [], []
        self._form = self._field = self._button = None
        self.feed(response.text)

    def find(self, label):
        return next(form for form in self.forms if form.label.startswith(label))

    def handle_starttag(self, tag, attrs):
        attrs = dict(attrs)
        if tag == "a" and attrs.get("href"):
            self.links.append(urljoin(self.address, attrs["href"]))
        elif tag == "form" and attrs.get("method") == "post":
            self._form = urljoin(self.address, attrs.get("action") or "")
            self._values, self._buttons, self._actions = defaultdict(list), [], []
        elif self._form:
            self._add_control(tag, attrs)

    def _add_control(self, tag, attrs):
        name, value, kind = attrs.get("name"), attrs.get("value") or "", attrs.get("type")
        if kind == "submit" or (tag == "button" and kind is None):
            self._buttons.append(attrs | {"label": value if tag == "input" else ""})
            self._button = self._buttons[-1] if tag == "button" else None
        elif tag == "input" and name and kind != "checkbox":
            self._values[name].append(value)
        elif tag == "input" and (name == "_selected_action" or "checked" in attrs):
            self._values[name].append(value or "on")
        elif tag in ("select", "textarea"):
            self._field = name if tag == "select" else (name,)
            self._values[name] = [""]
        elif tag == "option" and self._field == "action":
            self._actions += filter(None, [value])
        elif tag == "option" and "selected" in attrs:
            self._values[self._field] = [value]

    def handle_data(self, data):
        if self._button is not None:
            self._button["label"] += data
        elif isinstance(self._field, tuple):
            self._values[self._field[0]][0] += data

    def handle_endtag(self, tag):
        if tag in ("select", "textarea", "button"):
            self._field = self._button = None
        elif tag == "form" and self._form:
            for button in self._buttons:
                values = dict(self._values)
                if "name" in button:
                    values[button["name"]] = [button.get("value") or ""]
                address = urljoin(self.address, button.get("formaction", self._form))
                if button.get("name") == "index":
                    self.forms += [Form(name, address, values | {"action": [name]}) for name in self._actions]
                else:
                    self.forms.append(Form(button["label"].strip(), address, values))
            self._form = None


def open_form(client, address, label):
    return Page(client.get(address, follow=True)).find(label)


def told(response):
    return [unescape(str(message)) for message in response.context["messages"]]
