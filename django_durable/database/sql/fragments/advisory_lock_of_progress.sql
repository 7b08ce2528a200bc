-- The two keys of the advisory lock that a transaction holds once it has written the event "progress" of the run.
hashtext('django_durable progress'), hashtext(%(id)s::text)
