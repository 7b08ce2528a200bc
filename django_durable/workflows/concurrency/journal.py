"""The journal of an async workflow, whose calls await their own commits."""

import asyncio
from functools import partial
from typing import Any

from asgiref.sync import sync_to_async

from django_durable.core.run import Wait
from django_durable.payloads.lazy_instances import unsealed
from django_durable.runs.checkpoints import Checkpoint
from django_durable.runs.writes import Change, Children, Receipt
from django_durable.workflows.concurrency.commit_order import CommitOrder
from django_durable.workflows.state.journal import Journal


class AsyncJournal(Journal):
    # An async workflow can't leave the wait to its next call, which would block the event loop.
    defers_commits = False
    _commit_order: CommitOrder | None = None  # None until the workflow executes concurrent calls

    def order_commits(self, order: CommitOrder) -> None:
        """From now on, tell `order` about each result that is recorded."""
        self._commit_order = order
        self.orders_commits = True

    def record(self, *writes: Checkpoint | Children, is_last: bool = False) -> None:
        self.wait_for_receipt(self._submit_records(writes, is_last=is_last))

    def record_step(self, checkpoint: Checkpoint) -> Receipt:
        return self._submit_records([checkpoint], is_last=False)

    def note_joined(self, step: int) -> None:
        if self._commit_order is not None:
            self._commit_order.add_joined(self.run.id, step, self.host.writer.using)

    def poll(self, change: Change, suspension: Wait) -> Any:
        return self.commit(change)  # Other tasks may still be working, so it can't suspend the run.

    async def commit_from_loop(self, change: Change) -> None:
        """Commit a write from the event loop. Don't cancel this."""
        receipt = Receipt(change, is_awaited=True)
        if self.host.writer.writes_in_background:
            self._submit(receipt)
            loop = asyncio.get_running_loop()
            committed = asyncio.Event()
            receipt.then(partial(loop.call_soon_threadsafe, committed.set))
            await committed.wait()
        else:
            with unsealed():
                await sync_to_async(self._submit)(receipt)
        self.wait_for_receipt(receipt)

    def _submit(self, *receipts: Receipt) -> None:
        if self._commit_order is not None:
            for receipt in receipts:
                self._commit_order.watch(receipt)
        super()._submit(*receipts)
