from django.apps import AppConfig


class ShopConfig(AppConfig):
    name = "shop"
    verbose_name = "Windsock shop"

    def ready(self) -> None:
        from shop import receivers  # noqa: F401
        from shop.demo import probe  # noqa: F401
