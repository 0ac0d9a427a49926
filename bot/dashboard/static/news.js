// Says on an open review that commits have arrived, and changes nothing else. Hidden tabs hold no connection.
const RETRY_MS = 30_000;
const region = document.getElementById("news");
const notice = region.firstElementChild;
const knownHeads = region.dataset.heads.split(",");
let source, retry;

function connect() {
  source?.close();
  clearTimeout(retry);
  if (document.hidden || !notice.hidden) return;
  source = new EventSource(location.pathname);
  source.onmessage = ({ data }) => {
    if (data.split(",").every((head) => !head || knownHeads.includes(head))) return;
    source.close();
    notice.hidden = data === "gone";
  };
  source.onerror = () => {
    source.close();
    retry = setTimeout(connect, RETRY_MS);
  };
}

document.addEventListener("visibilitychange", connect);
connect();
