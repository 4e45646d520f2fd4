"""Reads the test cases that the libraries of all languages run."""

from pathlib import Path


def lines(file: str) -> list[str]:
    path = Path(__file__).parents[2] / "testing" / "cases" / file
    found = [line for line in path.read_text("utf-8").splitlines() if line and not line.startswith("#")]
    assert found, f"{path} is empty"
    return found


def cases(file: str) -> list[list[str]]:
    """Each case has its heading, and then its steps."""
    found: list[list[str]] = []
    for line in lines(file):
        if line.startswith("case "):
            found.append([])
        found[-1].append(line)
    return found
