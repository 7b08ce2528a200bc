"""Submits the admin's change forms as a browser would, with the values that they were rendered with."""

from html.parser import HTMLParser


class RenderedForm(HTMLParser):
    """The change form of a page, which stays open until `save()` is called."""

    def __init__(self, client, url):
        super().__init__()
        self.client, self.url = client, url
        self._read(client.get(url))

    def _read(self, response):
        self.response, self.values, self._name = response, {}, None
        self.feed(response.text.partition('_form" novalidate')[2])

    def handle_starttag(self, tag, attrs):
        given = dict(attrs)
        kind = given.get("type")
        if tag in ("select", "textarea"):
            self._name = given["name"]
        elif tag == "option" and "selected" in given:
            self.values[self._name] = given["value"]
        elif tag == "input" and kind != "submit" and (kind != "checkbox" or "checked" in given):
            self.values[given["name"]] = given.get("value", "on" if kind == "checkbox" else "")

    def handle_data(self, data):
        if self.lasttag == "textarea" and self._name:
            self.values[self._name] = data

    def handle_endtag(self, tag):
        if tag in ("select", "textarea"):
            self._name = None

    def save(self, **typed):
        """Submit the form, and return its errors. None clears a checkbox."""
        data = {name: value for name, value in (self.values | typed).items() if value is not None}
        self.response = self.client.post(self.url, data, follow=True)
        if self.response.redirect_chain:
            return {}
        self._read(self.response)
        return self.response.context["adminform"].errors


def list_messages(response):
    return [(message.level_tag, str(message)) for message in response.context["messages"]]
