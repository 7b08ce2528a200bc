-- True at READ COMMITTED. At a stricter isolation level, a concurrent change to a row would raise an error.
current_setting('transaction_isolation') = 'read committed'
