"""The demo kills a worker while it processes orders, and checks that nothing was lost or duplicated."""
