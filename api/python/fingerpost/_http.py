"""Requests to one node."""

from __future__ import annotations

import codecs
import json
import re
import ssl
import threading
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any
from urllib.parse import quote, urlencode, urlsplit

import urllib3

from ._errors import FOREIGN_ANSWER, FingerpostError
from ._pool import Pool

Json = dict[str, Any]

# Seconds that a node may be silent before a read moves on. A node that is behind needs up to 2 to ask its peers.
NODE_TIMEOUT = 5
MAX_BODY_BYTES = 64 << 20
RESET_ERRORS = (ConnectionResetError, ConnectionAbortedError, BrokenPipeError, ssl.SSLEOFError)


@dataclass(frozen=True)
class Response:
    body: Json
    etag: str | None
    epoch: str | None  # of the process that has responded


def segment(name: str) -> str:
    """Escapes a name for use in a path."""
    if not isinstance(name, str) or name in ("", ".", ".."):
        raise ValueError(f"{name!r} cannot be the name of a topic or a broker")
    return quote(name, safe="")


def parse_object(data: bytes) -> Json:
    """Returns an empty object for anything but a JSON object."""
    try:
        value = json.loads(data)
    except (ValueError, RecursionError):
        return {}
    return value if isinstance(value, dict) else {}


def is_web_page(data: bytes) -> bool:
    """Some firewalls refuse a request with a web page and the status 200."""
    return data.removeprefix(codecs.BOM_UTF8).lstrip().startswith(b"<")


class Node:
    def __init__(self, url: str, token: str | Callable[[], str] | None, tls: ssl.SSLContext | None) -> None:
        if url.count("://") > 1:
            raise ValueError("several URLs are in one string: give each node's URL separately")
        parts = urlsplit(url)
        has_extras = "@" in parts.netloc or parts.query or parts.fragment
        if parts.scheme not in ("http", "https") or not parts.hostname or parts.port == 0 or has_extras:
            raise ValueError("a node's URL must be such as http://127.0.0.1:8876, without a credential or a query")
        self.url = url.rstrip("/")
        self._token = token
        self._pool = Pool(url, tls)

    def close(self) -> None:
        self._pool.manager.clear()

    def request(
        self,
        method: str,
        path: str,
        *,
        timeout: float,
        query: Json | None = None,
        body: Json | None = None,
        expect: Callable[[Json], bool] = lambda _: True,
        cached: Response | None = None,
    ) -> Response:
        """Sends a request. expect tells the API's response from a page that a proxy sends with the status 200."""
        url = f"{self.url}/api/v1/{path}"
        if query:
            url += "?" + urlencode(query, doseq=True)
        headers = {
            "user-agent": "fingerpost-python",
            "accept": "application/json",
            "accept-encoding": "gzip",
            **self._authorization(),
        }
        if body is not None:
            headers["content-type"] = "application/json"
        if cached and cached.etag:
            headers["if-none-match"] = cached.etag
        response, data = self._send(method, url, headers, body, timeout)

        epoch = response.headers.get("Namesrv-Epoch")
        if cached and response.status == 304:
            return Response(body=cached.body, etag=cached.etag, epoch=epoch)
        parsed = parse_object(data)
        if response.status // 100 != 2 or is_web_page(data) or not expect(parsed):
            raise self._error(response, parsed)
        return Response(body=parsed, etag=response.headers.get("ETag"), epoch=epoch)

    def _authorization(self) -> dict[str, str]:
        try:
            token = (self._token() if callable(self._token) else self._token) or ""
        except BaseException as error:
            is_own_thread = threading.current_thread().name.startswith("fingerpost-")  # sys.exit would end it silently
            if not isinstance(error, Exception) and not is_own_thread:
                raise
            raise FingerpostError(f"{self.url}: cannot get the token: {error}") from error
        if not isinstance(token, str):
            message = f"{self.url}: the token must be a string, not {type(token).__name__}"
            raise FingerpostError(message, temporary=False)
        token = token.strip()
        if not (token.isascii() and token.isprintable()):  # the library's own error would show the token
            raise FingerpostError(f"{self.url}: the token has invalid characters", temporary=callable(self._token))
        return {"authorization": f"Bearer {token}"} if token else {}

    def _send(
        self, method: str, url: str, headers: dict[str, str], body: Json | None, timeout: float
    ) -> tuple[urllib3.BaseHTTPResponse, bytes]:
        try:
            response = self._open(method, url, headers, body, timeout)
            data = bytearray()
            for chunk in response.stream(decode_content=True):  # the default leaves a chunked response compressed
                data += chunk
                if len(data) > MAX_BODY_BYTES:
                    response.close()
                    raise FingerpostError(f"{self.url}: the response is longer than {MAX_BODY_BYTES} bytes")
            response.release_conn()
        except (urllib3.exceptions.HTTPError, OSError, ValueError) as error:
            raise FingerpostError(f"{self.url}: {error}") from error
        return response, bytes(data)

    def _open(
        self, method: str, url: str, headers: dict[str, str], body: Json | None, timeout: float
    ) -> urllib3.BaseHTTPResponse:
        """Repeats a request whose connection is reset, as by a firewall that has forgotten the idle ones."""

        def attempt() -> urllib3.BaseHTTPResponse:
            return self._pool.manager.urlopen(
                method,
                url,
                headers=headers,
                body=None if body is None else json.dumps(body).encode(),
                timeout=urllib3.Timeout(total=timeout),
                retries=False,
                redirect=False,
                preload_content=False,
            )

        try:
            return attempt()
        except urllib3.exceptions.HTTPError as error:
            self._pool.renew()
            was_reset = any(isinstance(cause, RESET_ERRORS) for cause in error.args)
            may_replace_successor = method == "PUT"
            if not was_reset or may_replace_successor:
                raise
        return attempt()

    def _error(self, response: urllib3.BaseHTTPResponse, problem: Json) -> FingerpostError:
        status, code = response.status, problem.get("code")
        if code and response.headers.get("Content-Type", "").startswith("application/problem+json"):
            detail = problem.get("detail") or problem.get("title")
            token_may_change = status == 401 and callable(self._token)
            temporary = status >= 500 or status in (408, 429) or token_may_change
        else:
            code = FOREIGN_ANSWER
            detail = f"the response with the status {status} is not from the API"
            if status // 100 == 2:
                detail += ", but from a proxy or another program"
            if status == 400:
                detail += "; if the node uses HTTPS, use https:// in its URL or in its proxy's settings"
            if status == 401:
                detail += "; a proxy asks for a credential, so check the token and the URL's path"
            if status // 100 == 3 and (location := response.headers.get("Location")):
                without_secrets = re.sub(r"(?<=//)[^/?#]*@|[?#].*", "", location)
                detail += f"; it is a redirect to {without_secrets[:200]}"
            if proxy := self._pool.manager.proxy:
                detail += f" (sent through {proxy.netloc}; NO_PROXY can exclude the node)"
            temporary = True
        error = FingerpostError(f"{self.url}: {code}: {detail}", code=code, status=status, temporary=temporary)
        retry_after = response.headers.get("Retry-After", "")
        if retry_after.isdecimal():
            error._retry_after = int(retry_after)
        return error


def is_timeout(error: FingerpostError) -> bool:
    # Not isinstance: for urllib3, a refused connection is a kind of ConnectTimeoutError.
    return type(error.__cause__) in (urllib3.exceptions.ConnectTimeoutError, urllib3.exceptions.ReadTimeoutError)


def beginning_with(first: Node, nodes: list[Node]) -> list[Node]:
    index = nodes.index(first)
    return nodes[index:] + nodes[:index]
