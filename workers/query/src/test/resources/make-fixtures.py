# Creates the other files here with scikit-learn and skl2onnx. Fisher's iris data is from the UCI repository (CC BY 4.0).
from skl2onnx import to_onnx
from sklearn.datasets import load_iris
from sklearn.linear_model import LogisticRegression

iris = load_iris()
rows, species = iris.data.astype("float32"), iris.target_names[iris.target]
model = LogisticRegression(max_iter=1000).fit(rows, species)
with open("iris.onnx", "wb") as file:
    file.write(to_onnx(model, rows[:1]).SerializeToString())
with open("iris.csv", "w") as file:
    print("sepal_length,sepal_width,petal_length,petal_width,species,sklearn_label,sklearn_score", file=file)
    for row, name, label, scores in zip(iris.data, species, model.predict(rows), model.predict_proba(rows)):
        print(*row, name, label, f"{max(scores):.6f}", sep=",", file=file)
