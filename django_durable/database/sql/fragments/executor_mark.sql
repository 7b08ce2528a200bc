-- The first key of the advisory lock that marks the transactions of an executor. The second is a hash of its id.
hashtext('django_durable executes')
