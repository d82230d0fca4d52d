"""The connections to one node."""

from __future__ import annotations

import ipaddress
import os
import ssl
from contextlib import suppress
from urllib.parse import unquote, urlsplit
from urllib.request import getproxies, proxy_bypass

import urllib3

MAX_IDLE_CONNECTIONS = 64


def tls_context(ca_file: str | os.PathLike[str]) -> ssl.SSLContext:
    try:
        context = ssl.create_default_context(cafile=ca_file)
    except OSError as error:
        error.strerror = f"cannot load ca_file {ca_file}: {error.strerror}"  # the library does not name the file
        raise
    is_urllib3_v1 = not hasattr(urllib3, "BaseHTTPResponse")
    if is_urllib3_v1:
        context.check_hostname = False  # it passes no IP address to the context, and then checks the host itself
    return context


def is_loopback(host: str) -> bool:
    try:
        return ipaddress.ip_address(host).is_loopback
    except ValueError:
        return host == "localhost"


def is_in_no_proxy_range(host: str) -> bool:
    for entry in getproxies().get("no", "").split(","):
        with suppress(ValueError):  # either may be a name
            if ipaddress.ip_address(host) in ipaddress.ip_network(entry.strip(), strict=False):
                return True
    return False


def proxy_for(url: str) -> str | None:
    """Obeys HTTP_PROXY, HTTPS_PROXY and NO_PROXY, which urllib3 does not read.

    As in Go, loopback addresses bypass the proxy, which would get the token and connect to its own machine.
    """
    parts = urlsplit(url)
    host = parts.hostname or ""
    proxy = getproxies().get(parts.scheme)
    if not proxy or is_loopback(host) or is_in_no_proxy_range(host) or proxy_bypass(parts.netloc):
        return None
    return proxy if "://" in proxy else f"http://{proxy}"


class Pool:
    """Gives each process its own connections. On a socket shared by a fork, one would read the other's response."""

    def __init__(self, url: str, tls: ssl.SSLContext | None) -> None:
        self._proxy = proxy_for(url)
        self._tls = tls
        # A child leaves its parent's manager alone, because a thread may have held its locks during the fork.
        self._by_process = {os.getpid(): self._new_manager()}

    @property
    def manager(self) -> urllib3.PoolManager:
        if os.getpid() not in self._by_process:
            self.renew()
        return self._by_process[os.getpid()]

    def renew(self) -> None:
        """Keeps further requests off the existing connections. Running requests go on."""
        self._by_process[os.getpid()] = self._new_manager()

    def _new_manager(self) -> urllib3.PoolManager:
        if not self._proxy:
            return urllib3.PoolManager(maxsize=MAX_IDLE_CONNECTIONS, ssl_context=self._tls)
        credential = urllib3.util.parse_url(self._proxy).auth
        headers = urllib3.make_headers(proxy_basic_auth=unquote(credential)) if credential else None
        return urllib3.ProxyManager(
            self._proxy, proxy_headers=headers, maxsize=MAX_IDLE_CONNECTIONS, ssl_context=self._tls
        )
