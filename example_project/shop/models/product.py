"""The products, which are prints of airports."""

from django.db import models
from django.db.models import Q
from django.urls import reverse


class ProductQuerySet(models.QuerySet["Product"]):
    def matching(self, query: str) -> ProductQuerySet:
        """Return the products whose code, name or city matches every word of the query."""
        products = self
        for word in query.split():
            products = products.filter(
                Q(name__icontains=word) | Q(city__icontains=word) | Q(iata__iexact=word) | Q(sku__iexact=word)
            )
        return products

    def featured_first(self) -> ProductQuerySet:
        """Put the featured products first, followed by other airports with an IATA code."""
        return self.order_by(models.F("window").asc(nulls_last=True), "-has_iata", "name", "pk")


class Product(models.Model):
    """A print of an airport, with its data from the catalogue and its price."""

    sku = models.CharField("SKU", max_length=8, unique=True, help_text="The airport's ICAO code.")
    iata = models.CharField("IATA code", max_length=3, blank=True)
    has_iata = models.GeneratedField(
        expression=models.ExpressionWrapper(~Q(iata=""), models.BooleanField()),
        output_field=models.BooleanField(),
        db_persist=True,
        verbose_name="has IATA code",
    )
    name = models.CharField(max_length=100)
    city = models.CharField(max_length=80, blank=True)
    region = models.CharField(max_length=80, blank=True)
    country = models.CharField(max_length=2)
    latitude = models.FloatField()
    longitude = models.FloatField()
    elevation = models.IntegerField(help_text="Feet above sea level.")
    time_zone = models.CharField(max_length=40, blank=True)
    price = models.DecimalField(max_digits=8, decimal_places=2)
    window = models.PositiveSmallIntegerField("featured position", null=True, blank=True)
    updated_at = models.DateTimeField(auto_now=True)

    objects = ProductQuerySet.as_manager()

    class Meta:
        indexes = [
            models.Index(
                models.F("window").asc(nulls_last=True),
                models.F("has_iata").desc(),
                "name",
                "id",
                name="shop_product_shop_order",
            ),
        ]

    def __str__(self) -> str:
        return f"{self.code} {self.name}"

    def get_absolute_url(self) -> str:
        return reverse("shop:product", args=[self.sku])

    @property
    def code(self) -> str:
        """The airport code that is shown on the print."""
        return self.iata or self.sku

    @property
    def place(self) -> str:
        """The city and the region, or just one of them if they have the same name."""
        return ", ".join(dict.fromkeys(part for part in (self.city, self.region) if part))

    @property
    def band(self) -> str:
        """The latitude band, which determines the print's colours."""
        if abs(self.latitude) > 58:
            return "polar"
        if abs(self.latitude) < 24:
            return "tropic"
        return "north" if self.latitude > 0 else "south"

    @property
    def map_x(self) -> int:
        """The airport's distance from the left of a world map that is 240 units wide."""
        return round((self.longitude + 180) / 360 * 240)

    @property
    def map_y(self) -> int:
        """The airport's distance from the top of a world map that is 160 units high."""
        return round((90 - self.latitude) / 180 * 160)
