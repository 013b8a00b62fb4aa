"""Decides where each setting of a connection comes from: an argument, the environment or the connection directory."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

from . import arguments
from .directory import Directory, parse_genesis_hash
from .file_names import check_file_name
from .settings import Setting, reading, variable
from .tokens import check_token, token_file_of_environment, token_from_environment


@dataclass(frozen=True)
class Config:
    """The settings of a connection."""

    urls: list[str]
    token: Setting
    authorities: Setting  # certificates in PEM, which are trusted in addition to those of the system
    genesis_hash: str | None
    has_directory: bool


def configure(
    urls: str | Iterable[str] | None,
    token: str | None,
    genesis_hash: str | None,
    connection_dir: str | os.PathLike[str] | None,
) -> Config:
    """Reads the settings. Raises a ValueError that names the source of one that is not valid."""
    is_argument = connection_dir is not None
    path = variable("POSNET_CONNECTION_DIR") if connection_dir is None else connection_dir
    with reading("connection_dir" if is_argument else "POSNET_CONNECTION_DIR"):
        directory = None
        if path:
            path = arguments.path("it", path)
            check_file_name(path)
            directory = Directory(Path(path))

    if token is not None:
        arguments.text("token", token)

    given = [] if urls is None else arguments.texts("urls", urls)
    return Config(
        urls=given or _default_urls(directory, is_argument),
        token=_default_token(directory, is_argument) if token is None else Setting(check_token(token.strip())),
        authorities=directory.follow("ca.crt") if directory else Setting(""),
        genesis_hash=_default_chain(directory) if genesis_hash is None else parse_genesis_hash(genesis_hash),
        has_directory=directory is not None,
    )


def _default_urls(directory: Directory | None, directory_first: bool) -> list[str]:
    listed = variable("POSNET_NODE")
    if directory and (directory_first or not listed):
        listed = directory.read("url") or listed

    urls = [url for url in re.split(r"[,\r\n]", listed) if url.strip()]
    if not urls:
        others = "or set POSNET_NODE, or POSNET_CONNECTION_DIR to a directory with the file url"
        raise ValueError(f"give the URL of at least one node, {others}")
    return urls


def _default_token(directory: Directory | None, directory_first: bool) -> Setting:
    in_environment = variable("POSNET_API_TOKEN") or variable("POSNET_API_TOKEN_FILE")
    if directory and not in_environment:
        return directory.follow("token")

    preferred = directory.follow("token") if directory and directory_first else None
    if preferred and preferred.current():
        return preferred
    return Setting(token_from_environment(), token_file_of_environment())


def _default_chain(directory: Directory | None) -> str | None:
    return (directory.read("genesis-hash") or None) if directory else None
