from django.core.wsgi import get_wsgi_application
from django.utils import timezone
from shop.tasks import save

application = get_wsgi_application()

# With --preload, the forked processes inherit a client that has been used.
save.using(run_after=timezone.now()).enqueue("preloaded")
