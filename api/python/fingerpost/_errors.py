"""The package's exception."""

from __future__ import annotations

from collections.abc import Sequence

FOREIGN_ANSWER = "foreign-answer"


class FingerpostError(Exception):
    """A request has failed.

    Attributes:
        code: The problem's code, such as "topic-not-found". It is "foreign-answer" if the response is not from
            the API, and None if there was no response.
        status: The HTTP status, or None if there was no response.
        temporary: Whether the same request may succeed later or on another node.
    """

    def __init__(
        self, message: str, *, code: str | None = None, status: int | None = None, temporary: bool = True
    ) -> None:
        super().__init__(message)
        self.code = code
        self.status = status
        self.temporary = temporary
        self._retry_after = 0


def combine(errors: Sequence[FingerpostError]) -> FingerpostError:
    """Returns an error with all messages, and the code of a refusal or else of the first response."""
    main = min(errors, key=lambda error: (error.temporary, error.code is None))
    return FingerpostError("\n".join(map(str, errors)), code=main.code, status=main.status, temporary=main.temporary)


def is_not_found(error: FingerpostError | None) -> bool:
    """Reports whether the node itself, and not a proxy, has responded with 404."""
    return error is not None and error.status == 404 and error.code != FOREIGN_ANSWER


def is_conflict(error: FingerpostError | None) -> bool:
    """Reports whether the node itself, and not a proxy, has responded with 409."""
    return error is not None and error.status == 409 and error.code != FOREIGN_ANSWER
