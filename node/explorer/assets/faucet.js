// Gives the faucet's form a new value each time that its page is shown, also after Back. The node pays once for each value, so a
// double tap pays once, however slow the answer is.
"use strict";

addEventListener("pageshow", () => {
  document.querySelector("input[name=form]").value = crypto.getRandomValues(new Uint32Array(4)).join("-");
});
