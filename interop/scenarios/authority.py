"""A certificate authority for loopback."""

from __future__ import annotations

import pathlib
import ssl
import subprocess

NEW_CERTIFICATE = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90"
LEAF_EXTENSIONS = [
    "basicConstraints=CA:FALSE",
    "subjectAltName=IP:127.0.0.1",
    "extendedKeyUsage=serverAuth,clientAuth",
]


class Authority:
    """Keeps its certificate in ca.pem, and one for brokers and clients in own.pem."""

    def __init__(self, folder: pathlib.Path) -> None:
        folder.mkdir()
        self.folder = folder
        self.certificate = folder / "ca.pem"
        self.create(folder / "ca", ["-addext", "keyUsage=keyCertSign"])
        self.issue(folder / "own")
        self.client = ssl.create_default_context(cafile=self.certificate)
        self.client.load_cert_chain(folder / "own.pem", folder / "own.key")

    def issue(self, path: pathlib.Path) -> None:
        """Writes PATH.pem and PATH.key."""
        extensions = [word for extension in LEAF_EXTENSIONS for word in ("-addext", extension)]
        self.create(path, ["-CA", "ca.pem", "-CAkey", "ca.key", *extensions])

    def create(self, path: pathlib.Path, options: list[str]) -> None:
        names = ["-subj", f"/CN={path.name}", "-out", f"{path}.pem", "-keyout", f"{path}.key"]
        subprocess.run([*NEW_CERTIFICATE.split(), *names, *options], cwd=self.folder, check=True, capture_output=True)
