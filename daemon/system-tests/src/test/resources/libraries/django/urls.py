from django.http import HttpResponse
from django.urls import path


def order(request):
    from shop import tasks  # The worker must find this module by itself.

    tasks.save.enqueue(request.body.decode())
    tasks.save_async.enqueue("async " + request.body.decode())
    return HttpResponse(status=202)


urlpatterns = [path("orders", order)]
