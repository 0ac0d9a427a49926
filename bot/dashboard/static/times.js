// Shows all times in the browser's zone, also those that arrive later.
"use strict";

{
  const showLocalTimes = () => {
    for (const element of document.querySelectorAll('time[datetime$="Z"]')) {
      const moment = new Date(element.dateTime);
      const local = new Date(moment - moment.getTimezoneOffset() * 60_000).toJSON();
      const text = local?.slice(0, "day" in element.dataset ? 10 : 16).replace("T", " ");
      if (text && element.textContent !== text) element.textContent = text;
    }
  };
  new MutationObserver(showLocalTimes).observe(document.body, { childList: true, characterData: true, subtree: true });
  showLocalTimes();
  document.getElementById("zone")?.remove();
}
