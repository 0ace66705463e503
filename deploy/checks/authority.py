"""A certificate authority that is not quorate's, made with openssl."""

import tempfile
from pathlib import Path

from common import SCRATCH, run


def new_key() -> str:
    return run("openssl", "ecparam", "-name", "prime256v1", "-genkey", "-noout")


class Authority:
    def __init__(self, name: str):
        self.folder = Path(tempfile.mkdtemp(dir=SCRATCH))
        (self.folder / "ca.key").write_text(new_key())
        usage = ["-addext", "keyUsage=critical,keyCertSign"]
        self.openssl("req", "-x509", "-key", "ca.key", "-subj", f"/CN={name}", *usage, "-out", "ca")
        self.certificate = (self.folder / "ca").read_text()

    def become(self, certificate: str, key: str) -> None:
        self.certificate = certificate
        (self.folder / "ca").write_text(certificate)
        (self.folder / "ca.key").write_text(key)

    def openssl(self, *arguments: str, text: str | None = None) -> str:
        return run("openssl", *arguments, cwd=self.folder, input=text)

    def issue(self, key: str, names: list[str], addresses: list[str], usages: list[str]) -> str:
        """The `usages` are extended key usages, as openssl calls them."""
        subjects = [f"DNS:{it}" for it in names] + [f"IP:{it}" for it in addresses]
        extensions = f"subjectAltName={','.join(subjects)}\nextendedKeyUsage={','.join(usages)}\n"
        (self.folder / "extensions").write_text(extensions)
        (self.folder / "key").write_text(key)
        request = self.openssl("req", "-new", "-key", "key", "-subj", f"/CN={names[0]}")
        signer = ["-CA", "ca", "-CAkey", "ca.key", "-extfile", "extensions"]
        return self.openssl("x509", "-req", *signer, text=request)
