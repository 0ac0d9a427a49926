// Leads a plain link, such as that of a notification, or an outdated bookmark to the secret path below which this
// browser is signed in. Unlike a cookie, localStorage is not shared with other ports.
"use strict";

{
  const prefix = document.querySelector(".brand").pathname.slice(0, -1);
  const saved = localStorage.getItem("prefix");
  const address = location.pathname + location.search + location.hash;
  if ("signedIn" in document.currentScript.dataset) {
    if (prefix) localStorage.setItem("prefix", prefix);
  } else if (saved && address.startsWith(`${saved}/`)) {
    localStorage.removeItem("prefix"); // That sign-in has ended.
    location.replace(location.origin + address.slice(saved.length));
  } else if (saved && !prefix) {
    const target = new URL(location.href);
    target.pathname = saved + target.pathname.replace(/^\/[0-9a-f]{32}(?=\/|$)/, "");
    target.searchParams.delete("key"); // It is that of an earlier start, or the server would have signed us in.
    location.replace(target);
  }
}
