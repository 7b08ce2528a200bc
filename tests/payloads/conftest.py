from unittest.mock import patch

import pytest

from django_durable.payloads import supported_types


@pytest.fixture
def codec_registry():
    """Forget the codecs that a test registers."""
    with patch.dict(supported_types.FAMILIES), patch.dict(supported_types.BY_TAG):
        yield
