module.exports = async () => {
  globalThis.stopMeridian = await require("./index.js").start();
};
