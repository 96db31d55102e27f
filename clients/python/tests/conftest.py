import signal
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

import pytest

from fake import Fake
from network import PATIENCE, Network


@pytest.fixture(autouse=True)
def deadline() -> Iterator[None]:
    """Fails a test that waits forever on a stream, so that its validators are still stopped."""
    signal.signal(signal.SIGALRM, lambda *_: pytest.fail("the test hangs"))
    signal.alarm(2 * PATIENCE)
    yield
    signal.alarm(0)


@pytest.fixture(scope="session")
def net(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Network]:
    with ExitStack() as cleanup:
        yield Network(tmp_path_factory.mktemp("shared"), cleanup)


@pytest.fixture
def own_net(tmp_path: Path) -> Iterator[Network]:
    with ExitStack() as cleanup:
        yield Network(tmp_path, cleanup)


@pytest.fixture
def version_3(tmp_path: Path) -> Iterator[Network]:
    with ExitStack() as cleanup:
        yield Network(tmp_path, cleanup, version=3)


@pytest.fixture
def fake() -> Iterator[Fake]:
    with Fake() as server:
        yield server
        server.shutdown()
