module.exports = () => globalThis.stopMeridian();
