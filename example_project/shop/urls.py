from django.urls import path

from django_durable.views import RunView
from shop import progress, support_views, views

app_name = "shop"

urlpatterns = [
    path("", views.home, name="home"),
    path("prints/<str:sku>/", views.product_detail, name="product"),
    path("orders/", views.order_list, name="orders"),
    path("orders/<int:pk>/", views.order_detail, name="order"),
    path("orders/<int:pk>/progress.json", views.order_progress, name="order-progress"),
    path("orders/<int:pk>/letter/", views.resend_confirmation, name="order-letter"),
    path("orders/<int:pk>/question/", support_views.ask, name="ask"),
    path("questions/<str:run_id>/", support_views.question, name="question"),
    path("questions/<str:run_id>/events/", support_views.events, name="question-events"),
    path("imports/", views.import_list, name="imports"),
    path("imports/<int:pk>/", views.import_detail, name="import"),
    path("runs/<str:run_id>/", RunView.as_view(may_see=progress.is_import), name="run"),
]
