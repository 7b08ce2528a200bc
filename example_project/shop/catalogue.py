"""Reads the catalogue from `airports.csv` in the airportsdata package, and assigns the prices."""

import csv
from decimal import Decimal
from functools import cache
from importlib.metadata import version
from importlib.resources import files
from typing import NamedTuple

SOURCE = "airportsdata"

# The IATA codes of the featured products, in display order.
FEATURED = """
    LHR JFK HND CDG SIN SYD GIB SXM LUA BRR KEF CPT
    SFO DXB AMS HKG GIG YVR ZRH NBO MAD FRA LAX EZE
"""


class Row(NamedTuple):
    """An airport in the catalogue."""

    sku: str
    iata: str
    name: str
    city: str
    region: str
    country: str
    latitude: float
    longitude: float
    elevation: int
    time_zone: str

    @property
    def price(self) -> Decimal:
        return Decimal("34.00") if self.iata else Decimal("24.00")


def release() -> str:
    """Return the installed version of the catalogue."""
    return version(SOURCE)


@cache
def rows() -> tuple[Row, ...]:
    """Return all rows in file order."""
    with files(SOURCE).joinpath("airports.csv").open(encoding="utf-8") as file:
        return tuple(_parse_row(line) for line in csv.DictReader(file))


def featured_rows() -> list[Row]:
    """Return the rows of the featured products in display order."""
    by_code = {row.iata: row for row in rows() if row.iata}
    return [by_code[code] for code in FEATURED.split() if code in by_code]


def _parse_row(line: dict[str, str]) -> Row:
    return Row(
        sku=line["icao"],
        iata=line["iata"],
        name=line["name"],
        city=line["city"],
        region=line["subd"],
        country=line["country"],
        latitude=float(line["lat"]),
        longitude=float(line["lon"]),
        elevation=round(float(line["elevation"])),
        time_zone=line["tz"],
    )
