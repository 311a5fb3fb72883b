<?php
// The vector lab without the SDK. json_encode escapes slashes and all that is not ASCII, and ids begin at 0.

final class Replica
{
    private string $me = '';
    private array $peers = [];
    private array $clock = [];
    private array $siblings = []; // each has a value and its version vector
    private int $nextId = 0;
    private bool $isGossiping = false;

    public function send(string $dest, array $body): void
    {
        echo json_encode(['body' => $body, 'dest' => $dest, 'src' => $this->me]), PHP_EOL;
    }

    private function clockFile(): string
    {
        return getenv('DLAB_DATA_DIR') . '/clock.json';
    }

    private static function isVector(mixed $value): bool
    {
        return is_object($value) && array_filter((array) $value, 'is_int') === (array) $value;
    }

    private static function merge(array $a, array $b): array
    {
        foreach ($b as $node => $count) {
            $a[$node] = max($a[$node] ?? 0, $count);
        }
        return $a;
    }

    private static function covers(array $a, array $b): bool
    {
        foreach ($b as $node => $count) {
            if (($a[$node] ?? 0) < $count) {
                return false;
            }
        }
        return true;
    }

    private static function compare(array $a, array $b): string
    {
        if (self::covers($a, $b)) {
            return self::covers($b, $a) ? 'equal' : 'after';
        }
        return self::covers($b, $a) ? 'before' : 'concurrent';
    }

    private function increment(array $vector): array
    {
        $vector[$this->me] = ($vector[$this->me] ?? 0) + 1;
        return $vector;
    }

    private function tick(array $received = []): array
    {
        $this->clock = $this->increment(self::merge($this->clock, $received));
        file_put_contents($this->clockFile() . '.new', json_encode($this->clock));
        rename($this->clockFile() . '.new', $this->clockFile());
        return $this->clock;
    }

    private function gossip(): void
    {
        foreach ($this->peers as $peer) {
            $this->send($peer, ['type' => 'replica/siblings', 'siblings' => $this->siblings]);
        }
        $this->send('dlab', ['type' => 'timer', 'name' => 'gossip', 'after_ms' => 100]);
        $this->isGossiping = true;
    }

    private function adopt(int $value, array $version): void
    {
        foreach ($this->siblings as $sibling) {
            if (self::covers($sibling['version'], $version)) {
                return;
            }
        }
        $concurrent = array_filter($this->siblings, fn ($sibling) => !self::covers($version, $sibling['version']));
        $this->siblings = [...$concurrent, ['value' => $value, 'version' => $version]];
        if (!$this->isGossiping) {
            $this->gossip();
        }
    }

    private function start(object $body): array
    {
        $this->me = $body->node_id;
        $this->peers = array_diff($body->node_ids, [$this->me]);
        if (file_exists($this->clockFile())) {
            $this->clock = json_decode(file_get_contents($this->clockFile()), true);
        }
        return [];
    }

    // Returns the fields of the reply, or null for a malformed request.
    private function serve(string $src, object $body): ?array
    {
        switch ($body->type ?? null) {
            case 'init':
                return $this->me === '' ? $this->start($body) : null;
            case 'event':
                return ['time' => $this->tick()];
            case 'receive':
            case 'note':
                return self::isVector($body->time ?? null) ? ['time' => $this->tick((array) $body->time)] : null;
            case 'send':
                if (!is_string($body->to ?? null)) {
                    return null;
                }
                $this->send($body->to, ['type' => 'note', 'time' => $this->tick()]);
                return [];
            case 'compare':
                $isValid = self::isVector($body->a ?? null) && self::isVector($body->b ?? null);
                return $isValid ? ['order' => self::compare((array) $body->a, (array) $body->b)] : null;
            case 'write':
                if (!is_int($body->value ?? null)) {
                    return null;
                }
                $seen = array_reduce(array_column($this->siblings, 'version'), [self::class, 'merge'], []);
                $this->adopt($body->value, $this->increment($seen));
                return [];
            case 'read':
                return ['values' => array_column($this->siblings, 'value')];
            case 'replica/siblings':
                foreach ($body->siblings as $sibling) {
                    $this->adopt($sibling->value, (array) $sibling->version);
                }
                return [];
            case 'timer':
                if ($src === 'dlab') {
                    $this->gossip();
                }
                return [];
            default:
                return ['type' => 'error', 'code' => 10, 'text' => 'unknown type'];
        }
    }

    public function handle(object $message): void
    {
        $body = $message->body;
        $fields = $this->serve($message->src, $body) ?? ['type' => 'error', 'code' => 12, 'text' => 'n/a'];
        if (isset($body->msg_id)) {
            $fields['type'] ??= $body->type . '_ok';
            $this->send($message->src, $fields + ['msg_id' => $this->nextId++, 'in_reply_to' => $body->msg_id]);
        }
    }
}

$replica = new Replica();
while (($line = fgets(STDIN)) !== false) {
    $replica->handle(json_decode($line));
    if (getenv('DLAB_LOCKSTEP') !== false) {
        $replica->send('dlab', ['type' => 'done']);
    }
}
