services:
  server:
    image: localhost/meridian-gitea
    environment:
      - GITEA__database__DB_TYPE=postgres
      - GITEA__database__HOST=db:5432
      - GITEA__database__NAME=gitea
      - GITEA__database__USER=gitea
      - GITEA__database__PASSWD=gitea
    restart: always
    volumes: ["data:/var/lib/gitea"]
    ports: ["3000:3000"]
    depends_on: [db]
  db:
    image: postgres:17
    environment: [POSTGRES_USER=gitea, POSTGRES_PASSWORD=gitea, POSTGRES_DB=gitea]
