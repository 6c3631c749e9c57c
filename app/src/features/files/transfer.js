// Uploads with progress, which `fetch` does not report.

/**
 * @param {string} url
 * @param {File} file
 * @param {(fraction: number) => void} onProgress
 * @returns {Promise<string>} The first line of the response. Rejects with a message for the user.
 */
export function postFile(url, file, onProgress) {
  return new Promise((resolve, reject) => {
    const request = new XMLHttpRequest();
    request.upload.onprogress = (event) => onProgress(event.loaded / (event.total || 1));
    request.onloadend = () => {
      const [line] = request.responseText.split("\n");
      if (request.status === 201) resolve(line);
      else if (request.status === 0) reject("The connection failed, or the file is too large.");
      else reject(line && !line.startsWith("<") ? line : `The server answered ${request.status}.`);
    };
    request.open("POST", url);
    request.send(file);
  });
}
