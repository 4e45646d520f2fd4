"""Masks the credentials in URLs, which HTTP clients and database drivers quote in their errors."""

import re

# Each pattern keeps its first group. A failed search never passes the start of the next one, so the time is linear.
_PATTERNS = (
    # A password among a JDBC URL's properties. This comes first, because the next pattern stops at an @ in it.
    re.compile(r"""(;(?:password|pwd)=)[^\x00-\x20">]*[^\x00-\x20">'),.:;\]]""", re.IGNORECASE),
    # A user without a password or with a dummy one, which is often a token. JSON may escape each slash.
    re.compile(r"""(:\\?/\\?/)[^\x00-\x20/:?"]+(?=(?::(?:[xX]|x-oauth-basic|api_token)?)?@)"""),
    # A password, even with an unescaped slash. Digits before a path, a query or a quote are a port.
    re.compile(r"""(:\\?/\\?/[^\x00-\x20/:?"\[]*:)(?![0-9]+\\?[/?"'])(?:[^\x00-\x20/]+|[^\x00-\x20:]+)(?=@)"""),
    # A query's value, without the punctuation after it. Many errors quote only the path, so it needs no scheme.
    # In SQL, a placeholder is followed by a comma or a parenthesis. After a #, other names may be methods.
    re.compile(r"""([?&](?![,)])[^\x00-\x20?&="]+=|#[a-z_]*token=)[^\x00-\x20&">]*[^\x00-\x20&">'),.:;\]]"""),
)


def mask_credentials(text: str) -> str:
    """Call it before a text is cut, because a password is recognized by the `@` after it."""
    for pattern in _PATTERNS:
        text = pattern.sub(r"\1***", text)
    return text
