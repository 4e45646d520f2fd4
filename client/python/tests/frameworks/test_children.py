"""Child processes work with Django and pydantic."""

import traceback
import unittest

from child_handlers import notes, path
from pydantic import BaseModel, ValidationError, field_validator
from pydantic_core import PydanticCustomError
from scripted_programs import GUARD, ProgramTest

from quorumlog._worker.children.copies import Copy

MANAGE = """
import os
from django.core.management import execute_from_command_line

if __name__ == "__main__":
    os.environ["DJANGO_SETTINGS_MODULE"] = "settings"
    execute_from_command_line()
"""

COMMAND = """
from app import jobs, link
from django.contrib.contenttypes.models import ContentType
from django.core.management import BaseCommand

def send_mail(job):
    print(ContentType._meta.app_config.label)

class Command(BaseCommand):
    def handle(self, **options):
        link.deliver("1-0")
        worker = jobs.worker(jobs.queue("mail"), processes=True, on_result=lambda result: worker.stop())
        worker.run(send_mail)
"""

CONFIGURED = """
import django
from django.conf import settings

def handle(job):
    from django.contrib.contenttypes.models import ContentType
    print(ContentType._meta.app_config.label)

if __name__ == "__main__":
    settings.configure(INSTALLED_APPS=["django.contrib.contenttypes"])
    django.setup()
"""

CONNECTED = """
import django
from django.conf import settings
from django.db import connection

settings.configure(DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": "data"}})
django.setup()
connection.ensure_connection()

def handle(job):
    print(connection.connection, str(os.getpid()) in child_handlers.notes("imports"))
    connection.ensure_connection()
"""


class DjangoTest(ProgramTest):
    def test_the_handler_of_a_management_command_can_import_models(self) -> None:
        self.write("app.py")
        path("manage.py").write_text(MANAGE)
        path("settings.py").write_text('INSTALLED_APPS = ["django.contrib.contenttypes", "shop"]')
        path("shop/management/commands").mkdir(parents=True)
        path("shop/management/commands/work.py").write_text(COMMAND)
        self.assertEqual("contenttypes\n", self.output_of("manage.py", "work"))

    def test_a_child_gets_settings_that_have_no_module(self) -> None:
        self.write("app.py", guard=CONFIGURED + GUARD)
        self.assertEqual(("contenttypes\n", ["done"]), (self.output_of("app.py", "nothing"), notes("outcomes")))

    def test_a_fork_does_not_get_the_database_connection_of_the_import(self) -> None:
        self.write("app.py", guard=CONNECTED + GUARD)
        self.assertEqual(("None False\n", ["done"]), (self.output_of("app.py", "nothing", "forked"), notes("outcomes")))


class Order(BaseModel):
    count: int
    code: str

    @field_validator("code")
    @classmethod
    def refuse(cls, code: str) -> str:
        raise PydanticCustomError(code, "{code} is sold out", {"code": code})


class PydanticTest(unittest.TestCase):
    def test_a_custom_error_keeps_its_class_details_and_stack(self) -> None:
        # The second has the name of a built-in error, as that of EmailStr does. The third is too large for a deep copy.
        for code, count in (("sold_out", "x"), ("value_error", "x"), ("sold_out", "x" * 5_000_000)):
            with self.subTest(code=code, size=len(count)):
                try:
                    Order.model_validate({"count": count, "code": code})
                except ValidationError as raised:
                    error = raised
                copy = Copy.of(error).load()
                self.assertEqual((ValidationError, str(error)), (type(copy), str(copy)))
                self.assertEqual(error.errors(), copy.errors())
                self.assertIn("Order.model_validate(", "".join(traceback.format_exception(copy)))
