"""A progress bar that is redrawn in place on a terminal, and printed as separate lines otherwise."""

from django.core.management.base import OutputWrapper

WIDTH = 30
LINES = 10  # The number of updates to print if the output isn't a terminal.


class ProgressBar:
    """Displays a fraction between 0 and 1, followed by a label."""

    def __init__(self, out: OutputWrapper) -> None:
        self.out = out
        self.is_terminal = out.isatty()
        self._drawn = -1
        self._is_open = False

    def update(self, fraction: float, label: str) -> None:
        if self.is_terminal:
            self.out.write(f"\r\033[K  {_render(fraction)} {fraction:4.0%}  {label}", ending="")
            self.out.flush()
            self._is_open = True
        elif int(fraction * LINES) > self._drawn:
            self._drawn = int(fraction * LINES)
            self.print(f"  {_render(fraction)} {fraction:4.0%}  {label}")

    def print(self, line: str) -> None:
        """Print a line above the bar."""
        if self._is_open:
            self.out.write("\r\033[K", ending="")
            self._is_open = False
        self.out.write(line + "\n")
        self.out.flush()

    def close(self) -> None:
        """End the bar's line, so that later output doesn't overwrite it."""
        if self._is_open:
            self.out.write("")
            self._is_open = False


def _render(fraction: float) -> str:
    filled = round(fraction * WIDTH)
    return f"[{'#' * filled}{'-' * (WIDTH - filled)}]"
