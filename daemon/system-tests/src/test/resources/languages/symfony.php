<?php
// A Symfony Messenger application. Usage: symfony.php DSN send FIRST LAST | DSN work | DSN abandon
declare(strict_types=1);

require_once 'Symfony/Component/DependencyInjection/autoload.php';
require_once 'Symfony/Component/EventDispatcher/autoload.php';
require_once 'Symfony/Component/Messenger/Bridge/Redis/autoload.php';

use Symfony\Component\DependencyInjection\ServiceLocator;
use Symfony\Component\EventDispatcher\EventDispatcher;
use Symfony\Component\Messenger\Bridge\Redis\Transport\{Connection, RedisTransport};
use Symfony\Component\Messenger\EventListener\SendFailedMessageForRetryListener;
use Symfony\Component\Messenger\Exception\TransportException;
use Symfony\Component\Messenger\Handler\HandlersLocator;
use Symfony\Component\Messenger\Middleware\HandleMessageMiddleware;
use Symfony\Component\Messenger\Retry\MultiplierRetryStrategy;
use Symfony\Component\Messenger\Stamp\DelayStamp;
use Symfony\Component\Messenger\{Envelope, MessageBus, Worker};

const RETRY_MS = 300;

final class Job
{
    public int $attempt = 0;

    public function __construct(public int $number, public int $dueMs) {}
}

function nowMs(): int
{
    return (int) (new DateTimeImmutable())->format('Uv');
}

/** A job fails number % 3 times. */
function handle(Job $job): void
{
    echo nowMs() < $job->dueMs ? 'early' : 'ran', " $job->number $job->attempt\n";
    if ($job->attempt++ < $job->number % 3) {
        $job->dueMs = nowMs() + RETRY_MS;
        throw new RuntimeException('try again');
    }
}

function send(RedisTransport $transport, int $first, int $last): void
{
    for ($number = $first; $number <= $last; $number++) {
        $delayMs = $number % 5 * 500;
        sendUntilConfirmed($transport, new Envelope(new Job($number, nowMs() + $delayMs), [new DelayStamp($delayMs)]));
        echo "sent $number\n";
        usleep(20_000);
    }
}

function sendUntilConfirmed(RedisTransport $transport, Envelope $job): void
{
    while (true) {
        try {
            $transport->send($job);
            return;
        } catch (TransportException $error) {
            echo "interrupted: {$error->getMessage()}\n";
            usleep(500_000);
        }
    }
}

function work(RedisTransport $transport): void
{
    $events = new EventDispatcher();
    $events->addSubscriber(new SendFailedMessageForRetryListener(
        new ServiceLocator(['async' => fn () => $transport]),
        new ServiceLocator(['async' => fn () => new MultiplierRetryStrategy(2, RETRY_MS)]),
    ));
    $bus = new MessageBus([new HandleMessageMiddleware(new HandlersLocator([Job::class => ['handle']]))]);
    (new Worker(['async' => $transport], $bus, $events))->run(['sleep' => 20_000]);
}

$transport = new RedisTransport(Connection::fromDsn($argv[1]));
match ($argv[2]) {
    'send' => send($transport, (int) $argv[3], (int) $argv[4]),
    'work' => work($transport),
    'abandon' => print(count($transport->get()) . " abandoned\n"),
};
