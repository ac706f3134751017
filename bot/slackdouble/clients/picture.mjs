// Screenshots with a palette: a third as large as the browser's own.
import { crc32, deflateSync } from "node:zlib";

// picture is a PNG of what the page shows, with its 256 most frequent colours.
export async function picture(page) {
  const shot = (await page.screenshot()).toString("base64");
  const { width, height, palette, pixels } = await page.evaluate(reduce, shot);
  const rows = Buffer.alloc((width + 1) * height); // each begins with its filter, 0: none
  const from = Buffer.from(pixels, "base64");
  for (let y = 0; y < height; y++) from.copy(rows, y * (width + 1) + 1, y * width, (y + 1) * width);
  const head = Buffer.alloc(13);
  head.writeUInt32BE(width, 0);
  head.writeUInt32BE(height, 4);
  head.set([8, 3], 8); // 8 bits a pixel, with a palette
  return Buffer.concat([
    Buffer.from("\x89PNG\r\n\x1a\n", "latin1"),
    chunk("IHDR", head), chunk("PLTE", Buffer.from(palette.flat())), chunk("IDAT", deflateSync(rows, { level: 9 })), chunk("IEND", Buffer.alloc(0)),
  ]);
}

function chunk(name, data) {
  const size = Buffer.alloc(4), sum = Buffer.alloc(4), body = Buffer.concat([Buffer.from(name), data]);
  size.writeUInt32BE(data.length);
  sum.writeUInt32BE(crc32(body));
  return Buffer.concat([size, body, sum]);
}

// reduce runs in the page, which can read a PNG.
async function reduce(shot) {
  const bits = await createImageBitmap(new Blob([Uint8Array.from(atob(shot), (c) => c.charCodeAt(0))]));
  const { width, height } = bits;
  const pen = new OffscreenCanvas(width, height).getContext("2d");
  pen.drawImage(bits, 0, 0);
  const colours = new Uint32Array(pen.getImageData(0, 0, width, height).data.buffer);
  const count = new Map();
  for (const c of colours) count.set(c, (count.get(c) || 0) + 1);
  const rgb = (c) => [c & 255, (c >> 8) & 255, (c >> 16) & 255];
  const palette = [...count].sort((a, b) => b[1] - a[1]).slice(0, 256).map(([c]) => rgb(c));
  const nearest = (c) => {
    const [r, g, b] = rgb(c);
    const far = palette.map((p) => (p[0] - r) ** 2 + (p[1] - g) ** 2 + (p[2] - b) ** 2);
    return far.indexOf(Math.min(...far));
  };
  for (const c of count.keys()) count.set(c, nearest(c));
  let pixels = "";
  for (const c of colours) pixels += String.fromCharCode(count.get(c));
  return { width, height, palette, pixels: btoa(pixels) };
}
