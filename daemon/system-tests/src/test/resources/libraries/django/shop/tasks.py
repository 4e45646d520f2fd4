from asgiref.sync import sync_to_async
from django.db import connection
from django.tasks import task


@task
def save(name):
    with connection.cursor() as cursor:
        cursor.execute("INSERT INTO orders VALUES (%s)", [name])


@task
async def save_async(name):
    await sync_to_async(save.func)(name)
