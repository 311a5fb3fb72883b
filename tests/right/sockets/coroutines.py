"""asyncio: a coroutine for each client, and the signal as an event of the loop."""
import asyncio, os, signal


async def serve(reader, writer):
    try:
        while line := await reader.readline():
            writer.write(line)
            await writer.drain()
    except OSError:
        pass
    writer.close()


async def main():
    host, port = os.environ["DLAB_LISTEN"].rsplit(":", 1)
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, os._exit, 0)
    server = await asyncio.start_server(serve, host, int(port), backlog=512, limit=1 << 30)
    await server.serve_forever()


asyncio.run(main())
