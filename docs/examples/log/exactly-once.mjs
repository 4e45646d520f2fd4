const retry = (...words) =>
  log.call(...words).catch(async (error) => {
    if (error.name === "ReplyError" && !/^(NOTLEADER|NOLEADER|UNCERTAIN)/.test(error.message)) throw error;
    await setTimeout(100);
    return retry(...words);
  });

const [writer, last] = await retry("WRITER", "orders-import", crypto.randomUUID());
const lines = readFileSync("orders.txt", "utf8").split("\n").filter(Boolean);
for (let number = last + 1; number <= lines.length; number++) {
  console.log("appended", number, await retry("APPENDONCE", writer, number, lines[number - 1]));
}
log.disconnect();
